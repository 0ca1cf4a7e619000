# Builds the bundles on each system, installs them, and runs the smoke test. It publishes nothing.
name: bundles

on:
  workflow_dispatch:
  pull_request:
  push:
    branches: [main]

permissions:
  contents: read

concurrency:
  group: bundles-${{ github.ref }}
  cancel-in-progress: true

defaults:
  run:
    shell: bash

jobs:
  posix:
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm, macos-15]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      - uses: actions/setup-java@v5
        id: runtime
        with: { distribution: temurin, java-version: "25" }
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: "17", cache: maven }
      - uses: actions/setup-python@v6
        with: { python-version: "3.12" }
      - uses: actions/setup-node@v5
        with: { node-version: "22" }
      - name: Build
        env:
          BUNDLE_JDK: ${{ steps.runtime.outputs.path }}
        run: bin/dist
      - name: Install
        run: |
          python -m pip install --no-index --find-links dist unibus
          mkdir target/project
          npm install --prefix target/project ./dist/unibus-*-*-*.tgz
      - name: Try the wheel
        run: python packaging/smoke/smoke.py
      - name: Try the npm package
        run: python packaging/smoke/smoke.py --npm target/project
      - name: Hand the jar and a node to the job for Windows
        if: matrix.runner == 'ubuntu-24.04'
        uses: actions/upload-artifact@v4
        with:
          name: linux
          retention-days: 1
          path: |
            dist/*.tar.gz
            dist/*.tgz
            !dist/*-linux-*.tgz

  # The jar is not built on Windows, and no node runs there. Both come from Linux, and the node runs in WSL.
  windows:
    needs: posix
    if: ${{ !cancelled() }}
    runs-on: windows-2025
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: "25" }
      - uses: actions/setup-python@v6
        with: { python-version: "3.12" }
      - uses: actions/setup-node@v5
        with: { node-version: "22" }
      - uses: actions/download-artifact@v5
        with: { name: linux, path: target/linux }
      - name: Build
        run: |
          mv target/linux/*-linux-*.tar.gz target/node.tar.gz
          mkdir dist
          python packaging/src/bundle/bundle.py "$JAVA_HOME" target/linux/*.tar.gz target/linux/*.tgz dist
      - name: Install
        run: |
          python -m pip install --no-index --find-links dist unibus
          mkdir target/project
          (cd target/project && npm init --yes && npm install ../../dist/*.tgz && node_modules/.bin/unibus.cmd version)
          wsl --install Ubuntu-24.04 --no-launch --web-download
      - name: Try the wheel and the npm package
        env:
          MSYS_NO_PATHCONV: "1"
        run: |
          linux() { wsl --distribution Ubuntu-24.04 --user root --exec "$@"; }
          linux tar -xzf target/node.tar.gz --strip-components=1 -C /opt
          # WSL forwards 127.0.0.1 only to sockets of IPv4.
          linux env UNIBUS_JAVA_OPTS=-Djava.net.preferIPv4Stack=true \
            /opt/bin/unibus node --data-dir /opt/data --bus-auth enforce --tls auto >target/node.log 2>&1 &
          trap 'wsl --terminate Ubuntu-24.04; cat target/node.log' EXIT
          until grep -qs 'node ready' target/node.log; do
            kill -0 $!
            sleep 1
          done
          for name in wheel npm; do
            linux /opt/bin/unibus invite --data-dir /opt/data --name "$name" --admin >"target/$name.txt"
          done
          python packaging/smoke/smoke.py --invitation target/wheel.txt
          python packaging/smoke/smoke.py --invitation target/npm.txt --npm target/project
