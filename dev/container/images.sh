#!/bin/sh
# ./shop images --in-container. This part is a script because the machine has no Rust compiler. The developer's tool
# runs in a container and decides on each image's content and tag; this script passes the result to the container engine.
set -eu

checkout=$(CDPATH='' cd -- "$(dirname -- "$0")/../.." && pwd -P)
certificates=/etc/ssl/certs/ca-certificates.crt
usage='./shop images --in-container [--registry PREFIX] [--values FILE] [--arch amd64|arm64] [--refresh]'

say() { printf 'shop: %s\n' "$*" >&2; }
fail() { say "$@"; exit 1; }

registry='' values='' arch='' refresh=''
while [ $# -gt 0 ]; do
    flag=$1
    shift
    case $flag in
        --in-container) ;;
        --refresh) refresh=yes ;;
        --registry=*|--values=*|--arch=*) set -- "${flag%%=*}" "${flag#*=}" "$@" ;;
        --registry|--values|--arch)
            case ${1:-} in ''|--*) fail "$flag needs a value" ;; esac
            case $flag in --registry) registry=$1 ;; --values) values=$1 ;; *) arch=$1 ;; esac
            shift ;;
        --help|-h) echo "Usage: $usage"; exit ;;
        *) fail "unexpected argument $flag. Usage: $usage" ;;
    esac
done
case $arch in ''|amd64|arm64) ;; *) fail "--arch must be amd64 or arm64, not $arch" ;; esac
case $registry in *://*|*[[:upper:][:space:]]*) fail "--registry must be a lower-case prefix such as registry.example.com/team" ;; esac
[ -z "$values" ] || { [ ! -d "$values" ] && [ -w "$(dirname -- "$values")" ]; } || fail "cannot write $values"

if podman info >/dev/null 2>&1; then engine=podman
elif docker info >/dev/null 2>&1; then engine=docker
else fail 'neither podman nor docker answers: install or start one of them'
fi

build() {
    if [ -e "$certificates" ]; then set -- --secret "id=certificates,src=$certificates" "$@"; fi
    DOCKER_BUILDKIT=1 "$engine" build ${arch:+--platform "linux/$arch"} "$@" >&2
}

work=$(mktemp -d)
compiled=localhost/shop/contexts:${work##*.}
container=
clean_up() {
    rm -rf "$work"
    [ -z "$container" ] || "$engine" rm "$container" >/dev/null || true
    "$engine" rmi "$compiled" >/dev/null 2>&1 || true
}
trap clean_up EXIT
trap 'exit 129' HUP
trap 'exit 130' INT
trap 'exit 143' TERM

[ -z "$refresh" ] || date -u +%Y-%m-%dT%H:%M:%SZ >"$checkout/images/refreshed"

say "compiling in a container with $engine"
build --file "$checkout/dev/container/Containerfile" --tag "$compiled" --build-arg "REGISTRY=$registry" \
    ${SHOP_POSTGRES_18:+--build-arg SHOP_POSTGRES_18=1} "$checkout" || fail 'the compilation failed; its output is above'
container=$("$engine" create ${arch:+--platform "linux/$arch"} "$compiled" never-started)
"$engine" cp "$container:/contexts" "$work/contexts"

# Pushing a second build under the same tag would replace what a release names. A pull is the one check that works with
# every engine.
is_published() {
    [ -n "$registry" ] && "$engine" pull --quiet ${arch:+--platform "linux/$arch"} "$reference" >/dev/null 2>&1
}

build_and_push() {
    if ! "$engine" image inspect "$reference" >/dev/null 2>&1; then
        say "building the image $name"
        build --file "$work/contexts/$name/Containerfile" --tag "$reference" ${version:+--build-arg "VERSION=$version"} \
            "$work/contexts/$name" || fail "image $name cannot be built"
    fi
    [ -z "$registry" ] || "$engine" push --quiet "$reference" >/dev/null || fail "image $name cannot be pushed to $registry"
}

while read -r name reference version <&3; do
    if ! is_published; then build_and_push; fi
    printf '%-16s %s\n' "$name" "$reference"
done 3<"$work/contexts/images.txt"

[ -z "$values" ] || cat "$work/contexts/values.yaml" >"$values"
