# .NET needs x86-64-v2. Without this check, a node would keep running its old files, and fail at its next start.
flags=$(grep -m 1 '^flags' /proc/cpuinfo 2>/dev/null) || exit 0
missing=
for flag in cx16 pni popcnt sse4_1 sse4_2 ssse3; do
    case "$flags " in *" $flag "*) ;; *) missing="$missing $flag" ;; esac
done
if [ -n "$missing" ]; then
    echo "haactors needs an x86-64-v2 processor, but this one lacks:$missing" >&2
    echo "In a virtual machine, choose the CPU type host or x86-64-v3, and start the machine again." >&2
    exit 1
fi
