# Runs .ci/run on each change, and publishes the files of `make release` for a tag like v0.3.0.
name: CI
on:
  pull_request:
  push:
    branches: [main]
    tags: ['v*']
permissions:
  contents: read
jobs:
  test:
    runs-on: ubuntu-latest
    container: {image: 'buildpack-deps:bookworm', options: --init}
    timeout-minutes: 150
    steps:
    - uses: actions/checkout@v4
      with: {fetch-depth: 0}
    - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
    # For the compiler (hack/toolchain.sh) and a current rclone.
    - uses: mamba-org/setup-micromamba@v2
      with: {init-shell: none}
    # The long lanes boot machines, so they need one of their own, and are left out here.
    - run: CI_MINUTES=0 .ci/run
    - uses: actions/upload-artifact@v4
      if: always()
      with: {name: results, path: .run/ci, include-hidden-files: true}
  release:
    if: startsWith(github.ref, 'refs/tags/')
    needs: test
    runs-on: ubuntu-latest
    container: {image: 'buildpack-deps:bookworm'} # what is built on a newer system wouldn't start on older hosts
    timeout-minutes: 120
    permissions:
      contents: write
    steps:
    - uses: actions/checkout@v4
    - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
    - name: Every lane has passed on this tree (.ci/run all)
      run: git fetch origin refs/notes/lanes:refs/notes/lanes && git notes --ref lanes show 'HEAD^{tree}'
    - uses: mamba-org/setup-micromamba@v2
      with: {init-shell: none}
    - run: apt-get update && apt-get install -y --no-install-recommends gh
    - run: make release
      env:
        RELEASE_URL: ${{ github.server_url }}/${{ github.repository }}/releases/download/${{ github.ref_name }}
    - name: The tag is the programs' version
      run: test "v$(build/bin/endstate-operator --version)" = "$GITHUB_REF_NAME"
    - run: gh release create "$GITHUB_REF_NAME" --verify-tag --notes-file CHANGELOG.md build/dist/*
      env:
        GH_TOKEN: ${{ github.token }}
