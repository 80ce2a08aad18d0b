#!/usr/bin/env bash
# Unpacks etcd 3.5 from Debian 13 (trixie) into DIR/usr/bin, for the interop tests. Installs nothing:
# it uses this machine's Debian mirror with a private sources list.
set -euo pipefail
mkdir -p "${1:?Usage: $0 DIR}"
target="$(realpath "$1")"

work="$(mktemp -d)"
trap 'rm -rf "$work"' EXIT
mkdir -p "$work/lists/partial" "$work/cache"

codename="$(. /etc/os-release && echo "$VERSION_CODENAME")"
mirror="$(apt-get indextargets --no-release-info --format '$(REPO_URI)' \
  "Release: $codename" 'Component: main' 'Identifier: Packages' | sed -n 1p)"
echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] ${mirror:?No Debian mirror is configured} trixie main" \
  >"$work/sources.list"

private=(
  -o "Dir::Etc::SourceList=$work/sources.list" -o Dir::Etc::SourceParts=/dev/null
  -o "Dir::State::Lists=$work/lists" -o "Dir::Cache=$work/cache"
  -o Acquire::Languages=none -o Acquire::Retries=3 -o "APT::Sandbox::User=$(id -un)"
)
cd "$work"
apt-get "${private[@]}" update -q
apt-get "${private[@]}" download -q etcd-server/trixie etcd-client/trixie
for package in ./*.deb; do dpkg -x "$package" "$target"; done
"$target/usr/bin/etcd" --version | sed -n 1p
