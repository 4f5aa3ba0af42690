name: Apt repository

on:
  release:
    types: [released]

permissions:
  contents: read

jobs:
  # docs/contributing/releases.md describes the variable, the environment and its secret.
  update:
    if: vars.HA_REPOSITORY_KEY != ''
    runs-on: ubuntu-latest
    timeout-minutes: 15
    concurrency: apt-repository
    environment: apt-repository
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v6
      - name: Fetch the repository and the new packages
        env:
          GH_TOKEN: ${{ github.token }}
          TAG: ${{ github.event.release.tag_name }}
        run: |
          gh release download "$TAG" --pattern '*.deb' --dir artifacts/package
          branch=$(git ls-remote origin refs/heads/apt)
          if [ -n "$branch" ]; then
            git fetch --depth 1 origin refs/heads/apt
            git worktree add -B apt artifacts/repository FETCH_HEAD
          else
            git worktree add --orphan -b apt artifacts/repository
          fi
      - name: Add the packages and sign
        env:
          HA_REPOSITORY_KEY: ${{ vars.HA_REPOSITORY_KEY }}
          SECRET_KEY: ${{ secrets.HA_REPOSITORY_SECRET_KEY }}
        run: |
          GNUPGHOME=$(mktemp -d)
          export GNUPGHOME
          trap 'gpgconf --kill gpg-agent; rm -rf "$GNUPGHOME"' EXIT
          printenv SECRET_KEY | gpg --batch --import
          env -u SECRET_KEY ./ha package repository
      - name: Push the branch apt
        working-directory: artifacts/repository
        env:
          TAG: ${{ github.event.release.tag_name }}
        run: |
          git add --all
          git -c user.name="$GITHUB_ACTOR" -c user.email="$GITHUB_ACTOR@users.noreply.github.com" commit --message "Repository: add $TAG"
          git push origin apt
