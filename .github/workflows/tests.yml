# Runs the first tier, the linters, and the tests of both libraries on their oldest and newest runtimes.
name: tests

on:
  workflow_dispatch:
  pull_request:
  push:
    branches: [main]

permissions:
  contents: read

concurrency:
  group: tests-${{ github.ref }}
  cancel-in-progress: true

defaults:
  run:
    shell: bash

jobs:
  first-tier:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: "17", cache: maven }
      - run: mvn -B verify

  linters:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: "17", cache: maven }
      - uses: actions/setup-python@v6
        with: { python-version: "3.12" }
      - uses: actions/setup-node@v5
        with: { node-version: "22" }
      # The versions are those of dev/install-test-tools. mypy reads the types of pytest, and the runner has shellcheck.
      - run: python -m pip install 'mypy==1.20.*' 'ruff==0.16.*' 'pytest==9.*'
      - run: dev/lint
      - run: mvn -B -Pchecks -DskipTests clean package

  python:
    strategy:
      fail-fast: false
      matrix:
        version: ["3.10", "3.15"]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: "17", cache: maven }
      - uses: actions/setup-python@v6
        with: { python-version: "${{ matrix.version }}" }
      - name: Build the jar
        run: bin/unibus version
      - run: python -m unittest --verbose
        working-directory: sdk/python

  typescript:
    strategy:
      fail-fast: false
      matrix:
        version: ["20", "26"]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: "17", cache: maven }
      - uses: actions/setup-node@v5
        with: { node-version: "${{ matrix.version }}" }
      - name: Build the jar
        run: bin/unibus version
      - run: npm install --ignore-scripts && npm test
        working-directory: sdk/typescript
