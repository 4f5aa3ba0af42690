# ./ha lab: checks the arguments and the machine, and only then builds and runs the lab. Sourced by ./ha.

# An ordinary user's PATH may lack ip and nft.
export PATH=$PATH:/usr/sbin:/sbin
lab_name=${HA_LAB:-halab}
[[ $lab_name =~ ^[A-Za-z0-9]+$ ]] || die "HA_LAB = $lab_name: must be letters and digits"
# Exists as long as the lab. Each NAME.stat in it is a copy of /proc/PID/stat of a process that runs outside the lab's hosts.
lab_folder=/tmp/$lab_name-$EUID
if [ -L "$lab_folder" ] || { [ -e "$lab_folder" ] && [ ! -O "$lab_folder" ]; }; then
    die "$lab_folder is not your own folder: choose another name with HA_LAB=NAME"
fi

missing_tools="one of the packages iproute2, libpcap0.8 and nftables is missing"

usage_error() { say "$*; see ./ha lab --help"; exit 2; }

# list_section HEADING: the first word of each line in that section of the help.
list_section() { sed -n "/^$1:/,/^\$/s/^  \([^ ]*\).*/\1/p" lab/usage.txt; }
is_listed() { [ -n "$2" ] && grep -qxF -- "$2" <<<"$(list_section "$1")"; }

# check_value OPTION VALUE
check_value() {
    [ -n "$2" ] || usage_error "$1 needs a value"
    case $1 in
    --seed | --minutes | --rounds) [[ $2 =~ ^[0-9]+$ ]] || usage_error "$1 $2: must be a whole number" ;;
    --schedule) is_listed schedules "$2" || usage_error "there is no schedule $2" ;;
    --file | --programs) [ -e "$2" ] || usage_error "$1 $2: does not exist" ;;
    esac
}

# Sets $scenario, which is empty for the default, and fills $options.
read_arguments() {
    local option
    scenario=
    while [ $# -gt 0 ]; do
        case $1 in
        -h | --help | help) cat lab/usage.txt; exit ;;
        --*=*) set -- "${1%%=*}" "${1#*=}" "${@:2}"; continue ;;
        --from | --seed | --minutes | --rounds | --schedule | --file | --programs) check_value "$1" "${2:-}"; options[$1]=$2; shift ;;
        -*) options[$1]= ;;
        *)
            [ -z "$scenario" ] || usage_error "unexpected argument $1"
            is_listed scenarios "$1" || usage_error "there is no scenario $1. The scenarios are: $(list_section scenarios | xargs)"
            scenario=$1
            ;;
        esac
        shift
    done
    for option in "${!options[@]}"; do
        is_listed options "$option" || is_listed "options of $scenario" "$option" || usage_error "${scenario:-lab} has no option $option"
    done
    if has_option --keep && [[ $scenario =~ ^(hoster|bgp|explore)$ ]]; then usage_error "$scenario has no option --keep"; fi
}

has_option() { [ -n "${options[$1]+given}" ]; }

# try_namespaces FLAGS: tries what the lab does, in namespaces that end with the attempt. Containers and AppArmor may let a process create
# a namespace, but not use it. Sets $obstacle if it fails.
try_namespaces() {
    local error
    if ! error=$(unshare "$1" mount -n -t tmpfs lab /run 2>&1); then
        error=${error#unshare: }
        obstacle="this account cannot create namespaces (${error%%$'\n'*})"
        if grep -qsx 1 /proc/sys/kernel/apparmor_restrict_unprivileged_userns && [ "$EUID" -ne 0 ]; then
            obstacle+=", which AppArmor restricts to root"
        fi
        return 1
    fi
    if ! need_debian "the lab" ip=iproute2 '/usr/lib/*/libpcap.so.0.8=libpcap0.8' nft=nftables; then
        obstacle=$missing_tools
        return 1
    fi
    if ! error=$(unshare "$1" sh -ec '
        mount -n -t tmpfs lab /run
        ip netns add host
        ip link add name switch type bridge
        ip link add name port type veth peer name eth0 netns host
        ip netns exec host sh -c "echo 1 >/proc/sys/net/ipv4/ip_forward"
        [ "$1" != three-nodes ] || nft "add table bridge lab; add chain bridge lab frames { type filter hook forward priority 0; }"
        ' sh "${scenario:-three-nodes}" 2>&1); then
        obstacle="the lab cannot set up its network here (${error%%$'\n'*})"
        return 1
    fi
}

# Sets $namespaces to root, user or none, and chooses the default scenario.
choose_namespaces() {
    namespaces=none obstacle=
    if [ "$scenario" = loopback ] || has_option --print; then return; fi
    if [ -w /run ] && try_namespaces -nm; then
        namespaces=root
    elif [ "$obstacle" = "$missing_tools" ]; then
        namespaces=none
    elif [[ $(pwd -P) == /run/* ]]; then
        obstacle="the checkout is below /run, which a lab without root replaces"
    elif try_namespaces -Urnm; then
        namespaces=user
    fi

    if [ $namespaces != none ]; then
        scenario=${scenario:-three-nodes}
        return
    fi
    [ -z "$scenario" ] || die "$scenario cannot run, because $obstacle. ./ha lab loopback needs no namespaces."
    say "running on loopback ports, without VIPs, because $obstacle"
    scenario=loopback
    options[--reason]=$obstacle
}

# Nodes rewrite packets to relay connections after a VIP has moved. Some kernels forbid that in every user namespace, also a container's.
check_relay() {
    local flags=-n rule='add table ip lab; add chain ip lab relay; add rule ip lab relay ip ttl set 1'
    [ $namespaces = root ] || flags=-Urn
    [[ $(LC_ALL=C unshare $flags nft "$rule" 2>&1) == *"not permitted"* ]] || return 0
    case $scenario in
    three-nodes | host-loss | cold-start | cache) options[--no-relay]= ;;
    *) die "$scenario needs the machine's root: nodes rewrite packets when a VIP moves, which this kernel forbids in a user namespace" ;;
    esac
}

need_scenario_tools() {
    local faketime='/usr/lib/*/faketime/libfaketimeMT.so.1=libfaketime'
    case $scenario in
    migration) need_debian migration keepalived=keepalived ucarp=ucarp ;;
    bgp) need_debian bgp bird=bird2 ;;
    https) need_debian https pebble=pebble ;;
    mail)
        [ $namespaces = root ] || die "mail needs root with CAP_SYS_ADMIN, because Postfix and Dovecot switch to their own accounts"
        need_debian mail postfix=postfix /usr/lib/dovecot/imap=dovecot-imapd /usr/lib/dovecot/pop3=dovecot-pop3d
        ;;
    operations)
        [ $namespaces = root ] || die "operations needs root with CAP_SYS_ADMIN, because the nodes read static files as their owner"
        need_debian operations '/usr/sbin/php-fpm*=php-fpm' redis-server=redis-server
        ;;
    explore) need_debian "clock steps" "$faketime" || true ;;
    chaos) need_debian "some steps of chaos" keepalived=keepalived "$faketime" || true ;;
    esac
    if has_option --keep && [ $namespaces != none ]; then need_debian "inspecting the lab" curl=curl || true; fi
}

# find_process FILE: prints the ID of the recorded process if it still runs. The start time tells it from a later one with the same ID.
find_process() {
    local recorded current
    { read -ra recorded <"$1" && read -ra current <"/proc/${recorded[0]}/stat"; } 2>/dev/null \
        && [ "${recorded[21]}" = "${current[21]}" ] && [ "${current[2]}" != Z ] && echo "${recorded[0]}"
}

# Starts a process that holds a user namespace open, with a private /run for ip netns, so that later commands can enter it too.
create_user_namespace() {
    read -r < <(setsid unshare -Urnm sh -ec '
        mount -n -t tmpfs -o mode=755 lab /run
        cat /proc/$$/stat >"$1"
        echo ready
        exec sleep infinity >/dev/null 2>&1' sh "$lab_folder/namespace.stat" </dev/null) || die "cannot create a user namespace"
}

# Sets $enter to the command prefix that enters the lab's user namespace; empty if there is none.
find_user_namespace() {
    local holder
    enter=()
    if holder=$(find_process "$lab_folder/namespace.stat"); then
        enter=(nsenter --target "$holder" --user --mount --net --preserve-credentials --wd)
    fi
}

list_hosts() { "${enter[@]}" ls /run/netns 2>/dev/null | sed -n "s/^$lab_name-//p" || true; }

remove_lab() {
    local process host file
    if process=$(find_process "$lab_folder/lab.stat"); then
        # The pause lets the commands that it has just started take effect, so that they are found below.
        { kill -KILL "$process" && wait "$process"; } 2>/dev/null || true
        sleep 1
    fi
    find_user_namespace
    if "${enter[@]}" test -w /run; then
        for host in $(list_hosts); do
            for process in $("${enter[@]}" ip netns pids "$lab_name-$host"); do kill -KILL "$process" 2>/dev/null || true; done
            "${enter[@]}" ip netns del "$lab_name-$host" || true
        done
        "${enter[@]}" rm -rf "/run/$lab_name"
    fi
    for file in "$lab_folder"/*.stat; do
        if process=$(find_process "$file"); then kill -KILL "$process" 2>/dev/null || true; fi
    done
    rm -rf "$lab_folder"
}

refuse_second_lab() {
    enter=()
    if [ -d "$lab_folder" ] || [ -d "/run/$lab_name" ] || [ -n "$(list_hosts)" ]; then
        die "a lab already exists: remove it with ./ha lab down"
    fi
}

run_lab() {
    local status=0
    refuse_second_lab
    mkdir -m 700 "$lab_folder"
    trap 'trap "" INT TERM HUP; remove_lab' EXIT
    trap 'exit 129' HUP
    trap 'exit 130' INT
    trap 'exit 143' TERM
    [ $namespaces != user ] || create_user_namespace
    find_user_namespace
    # These nodes share the machine's network, and must not be able to change it.
    local drop=(setpriv --bounding-set=-net_admin --inh-caps=-net_admin)
    if [ "$scenario" = loopback ] && "${drop[@]}" true 2>/dev/null; then enter=("${drop[@]}"); fi
    # In the background, because bash delays traps until a foreground command ends.
    sh -c 'cat /proc/$$/stat >"$0"; exec "$@"' "$lab_folder/lab.stat" "${enter[@]}" "$artifacts/bin/lab" "$@" &
    wait $! || status=$?
    if has_option --keep; then trap - EXIT; fi
    exit "$status"
}

case "${1:-} ${2:-}" in
*" -h" | *" --help") set -- --help ;;
"down "*)
    no_more "$@"
    remove_lab
    [ ! -d "/run/$lab_name" ] || die "this lab belongs to root: run ./ha lab down as root"
    exit 0
    ;;
"exec "*)
    [ $# -ge 3 ] || usage_error "exec needs a host and a command"
    find_user_namespace
    hosts=$(list_hosts | xargs)
    [ -n "$hosts" ] || die "no lab is running in network namespaces: start one with ./ha lab --keep"
    [[ " $hosts " == *" $2 "* ]] || die "the lab has no host $2. Its hosts are: $hosts"
    exec "${enter[@]}" ip netns exec "$lab_name-$2" "${@:3}"
    ;;
esac

declare -A options=()
read_arguments "$@"
need_sdk
for path in "$artifacts" "$artifacts"/{app,build,lab,explore} "$artifacts"/lab/*.log; do
    [ ! -e "$path" ] || [ -w "$path" ] || die "cannot write to $path; after a run as root, use: sudo chown -R $EUID $artifacts"
done
# The build must not replace the programs of a running lab.
refuse_second_lab
choose_namespaces
[ $namespaces = none ] || check_relay
need_scenario_tools
[ $namespaces != user ] || say "running in a user namespace. Nodes get no real-time priority there, so a busy machine slows their failover."
[ "$scenario" != loopback ] || options[--folder]=$lab_folder
if [ "$scenario" = upgrade ]; then
    build_earlier "${options[--from]:-$previous_release}"
    options[--from]=$earlier
fi
build_programs
build_lab

arguments=("$scenario")
for option in "${!options[@]}"; do arguments+=("$option" ${options[$option]:+"${options[$option]}"}); done
run_lab "${arguments[@]}"
