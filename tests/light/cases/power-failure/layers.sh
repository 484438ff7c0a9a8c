log "so is a layer that a load has left without its image"
new_numbers
cp "$source/web/Dockerfile" "$WORK/Dockerfile"
echo 'RUN mkdir /many && cd /many && seq 20000 | xargs touch' >>"$source/web/Dockerfile" # takes a while to unpack
list_images() { on ops100 docker image ls --all --quiet | sort; }
count_layers() { find "$disks"/ops100/image/*/layerdb/sha256 -mindepth 1 -maxdepth 1 | wc -l; }
before=$(list_images) layers=$(count_layers)
start_deployment
until (($(count_layers) > layers)); do
  kill -0 "$deployment" || fail "the deployment has loaded no layer: $(<"$WORK/deployment.log")"
  sleep 0.05
done
cut_deployment
assert_equal "the images" "$before" "$(list_images)"
assert_equal "the layers" "$((layers + 1))" "$(count_layers)"
cp "$WORK/Dockerfile" "$source/web/" # another image, which has the same layer
deploy
assert_numbers
