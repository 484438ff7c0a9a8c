log "--limit must not leave a user of a changed secret on its old value"
change cluster.herd '  ports { http = 8080 }' '  ports { http = 8080 }, secrets = [token]'
declare_in_project <<<'secret token { command = ["false"] }'
play 0 --extra-vars '{"herd_secrets": {"token": "first"}}'
play 0 --extra-vars '{"herd_secrets": {"token": "first"}}' --limit ops100
is_refused 'The secret token has changed, but web would keep its old value; add ops110 to --limit' \
  --extra-vars '{"herd_secrets": {"token": "second"}}' --limit ops100
undo_edits
play 0
