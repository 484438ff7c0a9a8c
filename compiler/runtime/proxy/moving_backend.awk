# Succeeds if the first of two route maps has `backend`, with none of the targets that it has in the second. The lines
# that matter are "# route PATTERN BACKEND TARGET...".

$1 != "#" || $2 != "route" || $4 != backend { next }

FILENAME == ARGV[1] {
  is_installed = 1
  for (i = 5; i <= NF; ++i) installed[$i]
  next
}

{
  for (i = 5; i <= NF; ++i)
    if ($i in installed) keeps_target = 1
}

END { exit !(is_installed && !keeps_target) }
