# remove_unused FOLDER [VERSION]: removes the versions in FOLDER that no process runs, except VERSION.
remove_unused() {
    for old in "$1"/*/; do
        case $(basename "$old") in files | current | "${2:-}") continue ;; esac
        used=
        for program in /proc/[0-9]*/exe; do
            # The node has its own mount namespace, so in a chroot its path has a prefix.
            case $(readlink "$program" 2>/dev/null) in *"$old"*) used=1 ;; esac
        done
        [ -n "$used" ] || rm -rf "$old"
    done
    # The installed package has its programs in another folder.
    if [ ! -d "$1/files" ]; then
        rm -f "$1/current"
        rmdir "$1" 2>/dev/null || true
    fi
}
