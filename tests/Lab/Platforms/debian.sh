# Sourced by the scripts in this folder. Downloads packages of any Debian release from this machine's mirror, without installing them.

# source_of SUITE [MIRROR]: the line for sources.list.
source_of() {
    mirror=${2:-$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | sed -n 1p)}
    [ -n "$mirror" ] || { echo "apt knows no Debian mirror; run apt-get update" >&2; return 1; }
    echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $1 main"
}

# use_suite SUITE ARCHITECTURE: sets apt_options for a private apt state in the current folder.
use_suite() {
    mkdir -p lists/partial
    source_of "$1" >sources.list
    apt_options=(-o Dir::Etc::SourceList="$PWD/sources.list" -o Dir::Etc::SourceParts=- -o Dir::State::Lists="$PWD/lists"
        -o Dir::Cache="$PWD" -o Dir::State::Status=/dev/null -o APT::Architecture="$2" -o APT::Architectures="$2"
        -o APT::Sandbox::User=root -o Acquire::Retries=3 -o Acquire::Check-Valid-Until=false)
    apt-get "${apt_options[@]}" -qq update && return
    if [ -z "${HA_DEBIAN_ARCHIVE:-}" ]; then
        echo "If Debian has retired the suite $1, set HA_DEBIAN_ARCHIVE to the URL of a mirror of its archive." >&2
        return 1
    fi
    source_of "$1" "$HA_DEBIAN_ARCHIVE" >sources.list
    apt-get "${apt_options[@]}" -qq update
}
