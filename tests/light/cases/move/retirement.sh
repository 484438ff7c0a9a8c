# A host with data is retired.
declare_on ops120
change cluster.herd 'machines ops {' 'machines ops { retired = ["ops110"],'
refused "To take the data along" herdc deploy --yes
deploy --move rows --delete-old-copy rows
assert_serves_on ops120
assert_empty "the containers" on ops110 docker ps --all --quiet
assert_empty "the old tables" on ops110 find /srv -name table
