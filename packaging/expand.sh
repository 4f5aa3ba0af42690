#!/bin/sh
# expand.sh FILE VERSION: prints a package's script or spec file, with the version and the steps that all packages share filled in.
set -eu
here=$(dirname "$0")
sed -e "/^@ACTIVATE@$/{r $here/activate.sh" -e 'd}' -e "/^@DEACTIVATE@$/{r $here/deactivate.sh" -e 'd}' "$1" | sed "s/@VERSION@/$2/"
