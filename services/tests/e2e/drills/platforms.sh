# `make images` builds for amd64 and arm64: both images are an index of two, made of a base image for both. No arm64 node is needed.
[ -n "$own_cluster" ] || { not_run "the base image for both is made in the registry of the test cluster"; return 0; }
registry=http://$REGISTRY/v2
index=application/vnd.docker.distribution.manifest.list.v2+json
single=application/vnd.docker.distribution.manifest.v2+json
# The arm64 image has the files of the other one, and says arm64: what is looked at is the index, and nothing of it runs.
sha() { sha256sum "$1" | cut -d' ' -f1; }
field() { grep -o "\"config\" *: *{[^}]*}" "$work/amd64" | grep -o "\"$1\" *: *\"\{0,1\}[a-z0-9:]*" | sed 's/.*[" ]//; s/^://'; }
curl -sf -H "Accept: $single" "$registry/base/jre/manifests/25" > "$work/amd64"
digest=$(field digest) size=$(field size)
curl -sfL "$registry/base/jre/blobs/$digest" | sed 's/"architecture" *: *"amd64"/"architecture":"arm64"/' > "$work/config"
upload=$(curl -sf -X POST -o /dev/null -D - "$registry/base/jre/blobs/uploads/" | tr -d '\r' | sed -n 's/^[Ll]ocation: //p')
case $upload in http*) ;; *) upload=http://$REGISTRY$upload ;; esac
case $upload in *\?*) upload="$upload&" ;; *) upload="$upload?" ;; esac
curl -sf -X PUT -H 'Content-Type: application/octet-stream' --data-binary "@$work/config" "${upload}digest=sha256:$(sha "$work/config")"
sed "s/$digest/sha256:$(sha "$work/config")/; s/\(\"size\" *: *\)$size\b/\1$(wc -c < "$work/config")/" "$work/amd64" > "$work/arm64"
entry() { printf '{"mediaType":"%s","size":%d,"digest":"sha256:%s","platform":{"os":"linux","architecture":"%s"}}' "$single" "$(wc -c < "$work/$1")" "$(sha "$work/$1")" "$1"; }
curl -sf -X PUT -H "Content-Type: $single" --data-binary "@$work/arm64" "$registry/base/jre/manifests/arm64"
printf '{"schemaVersion":2,"mediaType":"%s","manifests":[%s,%s]}' "$index" "$(entry amd64)" "$(entry arm64)" |
  curl -sf -X PUT -H "Content-Type: $index" --data-binary @- "$registry/base/jre/manifests/both"
make -s images REGISTRY="$REGISTRY" PLAIN_HTTP=true NATIVE='' TAG=both BASE_JVM_IMAGE="$REGISTRY/base/jre:both" PLATFORMS=linux/amd64,linux/arm64 > "$work/images" 2>&1 ||
  die "no images: $(tail -3 "$work/images")"
for service in store coordinator; do
  found=$(curl -sf -H "Accept: $index" "$registry/ashlar/$service/manifests/both" | grep -o '"architecture" *: *"[^"]*"' | sed 's/.*"\(.*\)"/\1/' | sort | tr '\n' ' ')
  [ "$found" = 'amd64 arm64 ' ] || die "the image of the $service is for '$found'"
done
seen "both images are for amd64 and arm64"
