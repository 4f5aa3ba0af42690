# Sourced by ./ha docs. Builds the manual as a static site with DocFX, which no other command needs.
docfx_version=2.81.0
[ "$*" = serve ] || no_more docs "$@"
need_sdk
need_debian "the site" python3=python3 || exit 1
work=$artifacts/docs tool=$artifacts/tools/docfx-$docfx_version
rm -rf "$work"
mkdir -p "$work"

step() { patiently "$1" "$work/log" "${@:2}" || { cat "$work/log" >&2; rm -rf "$work/site"; die "$1 failed"; }; }
[ -x "$tool/docfx" ] || step "installing DocFX" dotnet tool install docfx --version $docfx_version --tool-path "$tool"
step "collecting the pages" python3 packaging/site/collect.py "$work/source"
cp -r packaging/site/docfx.json packaging/site/template "$work"
# DocFX warns of each link to a missing page or heading.
step "building the site" env "${short_run[@]}" "$tool/docfx" build "$work/docfx.json" --warningsAsErrors
step "indexing the sections" python3 packaging/site/index.py "$work/site"
cp -r packaging/site/search "$work/site/public"
echo "import './search/worker.js';" >"$work/site/public/search-worker.min.js"
cp "$work/site/README.html" "$work/site/index.html"
find "$work/site" \( -name '*.map' -o -name manifest.json \) -delete
say "built artifacts/docs/site"
[ $# -eq 0 ] || exec "$tool/docfx" serve "$work/site"
