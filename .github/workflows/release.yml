name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: write

jobs:
  packages:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-dotnet@v4
        with:
          global-json-file: global.json
      - name: Compare the tag with the version
        run: grep -F "<Version>${GITHUB_REF_NAME#v}</Version>" Directory.Build.props
      - run: ./ha package amd64 && ./ha package arm64 && ./ha package tool
      - run: sudo apt-get update && sudo apt-get install -y rpm
      - run: ./ha package rpm amd64 && ./ha package rpm arm64
      - name: Attach the packages to a draft release
        working-directory: artifacts/package
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          sha256sum -- *.deb *.rpm *.tar.gz *.nupkg >SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes "See CHANGELOG.md." ./*.deb ./*.rpm ./*.tar.gz ./*.nupkg SHA256SUMS
