# shellcheck shell=bash
# What containers use.

# print_statistics ID...: prints "NAME MILLICPUS BYTES" for each container. Docker takes two samples, a second apart,
# and prints them only in forms such as "1.50% 10.2MiB / 256MiB".
print_statistics() {
  timeout 60 docker stats --no-stream --format '{{.Name}} {{.CPUPerc}} {{.MemUsage}}' "$@" | awk '{
    power = match($3, /[KMGT]iB$/) ? index("KMGT", substr($3, RSTART, 1)) : 0
    printf "%s %.0f %.0f\n", $1, $2 * 10, $3 * 1024 ^ power
  }'
}
