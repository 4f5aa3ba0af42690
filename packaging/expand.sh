#!/bin/sh
# expand.sh FILE VERSION FOLDER: prints a package's script or spec file. It fills in the version, the folder of the programs, and the steps
# that all packages share.
set -eu
here=$(dirname "$0")
insert() { sed -e "/^@$1@$/{r $here/$2" -e 'd}'; }
insert ACTIVATE activate.sh <"$1" | insert DEACTIVATE deactivate.sh | insert REMOVE_UNUSED remove-unused.sh \
    | insert CHECK_PROCESSOR check-processor.sh | sed -e "s/@VERSION@/$2/" -e "s#@PROGRAMS@#$3#g"
