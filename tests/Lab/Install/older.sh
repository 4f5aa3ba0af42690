#!/bin/sh
# older.sh PACKAGE FOLDER: puts the same package into a folder, as an older version.
exec sh "$(dirname "$0")/renumber.sh" "$1" 0.0.1 "$2"
