#!/usr/bin/env bash
# Unpacks etcd 3.5 into DIR/usr/bin, for the interop tests, and prints its version. Installs nothing:
# it uses this machine's Debian mirror with a private sources list.
#
# Debian testing (forky) has 3.5.30, the simulated release. When testing has moved on to another
# release, or its programs do not run here, the script takes 3.5.16 from Debian 13 (trixie).
set -euo pipefail
mkdir -p "${1:?Usage: $0 DIR}"
target="$(realpath "$1")"

work="$(mktemp -d)"
trap 'rm -rf "$work"' EXIT
mkdir -p "$work/lists/partial" "$work/cache"

codename="$(. /etc/os-release && echo "$VERSION_CODENAME")"
mirror="$(apt-get indextargets --no-release-info --format '$(REPO_URI)' \
  "Release: $codename" 'Component: main' 'Identifier: Packages' | sed -n 1p)"
: "${mirror:?No Debian mirror is configured}"

private=(
  -o "Dir::Etc::SourceList=$work/sources.list" -o Dir::Etc::SourceParts=/dev/null
  -o "Dir::State::Lists=$work/lists" -o "Dir::Cache=$work/cache"
  -o Acquire::Languages=none -o Acquire::Retries=3 -o "APT::Sandbox::User=$(id -un)"
)

# unpack SUITE VERSION fails unless the suite has that version of etcd.
unpack() {
  echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $1 main" >"$work/sources.list"
  mkdir "$work/$1" && cd "$work/$1" &&
    apt-get "${private[@]}" update -q &&
    apt-get "${private[@]}" download -q "etcd-server/$1" "etcd-client/$1" &&
    dpkg -x ./etcd-server*.deb files && dpkg -x ./etcd-client*.deb files &&
    [[ $(files/usr/bin/etcd --version) == "etcd Version: $2"* ]] &&
    cp -r files/. "$target"
}

if ! unpack forky 3.5.30; then
  echo "etcd 3.5.30 is not available from Debian testing. Falling back to Debian 13." >&2
  unpack trixie 3.5.
fi
"$target/usr/bin/etcd" --version | sed -n 1p
