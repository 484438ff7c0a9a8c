# A new version of the app needs a new column.
change app/app.py 'Hello from herdc!' 'Welcome back!'
change app/app.py "(name) VALUES ('{name}')" "(name, version) VALUES ('{name}', 2)"
echo 'ALTER TABLE notes ADD COLUMN IF NOT EXISTS version int;' >>"$source/db/schema.sql"
release "Greet returning visitors"
[[ $(request ops110 '') == 'Welcome back!'* ]] || fail "the page is that of the old version"
assert_no_loss "a new version"
