# shellcheck shell=bash
# Reading a route table, which the compiler writes as haproxy/PROXY.routes. A row is "KIND KEY FIELD=VALUE..."; see
# backend/haproxy/route_table.cpp in herdc's sources. A TABLE is the path of such a file. A missing one has no rows.

declare -gA table_rows=()    # the fields of each row, by "TABLE KIND KEY"
declare -gA table_keys=()    # the keys of the rows in their order, by "TABLE KIND"
declare -gA is_table_read=() # by TABLE

# read_route_table TABLE: adds its rows to the arrays above, once.
read_route_table() {
  local table=$1 kind key fields
  [[ -z ${is_table_read[$table]-} && -f $table ]] || return 0
  while read -r kind key fields; do
    [[ $kind == [a-z]* ]] || continue
    table_rows["$table $kind $key"]=$fields
    table_keys["$table $kind"]+=" $key"
  done <"$table"
  is_table_read[$table]=yes
}

# Makes the next query read the files again, because one has been replaced.
forget_route_tables() { table_rows=() table_keys=() is_table_read=(); }

# list_rows TABLE KIND ARRAY_NAME: fills an array with the keys of the rows of one kind.
list_rows() {
  read_route_table "$1"
  read -r -a "$3" <<<"${table_keys["$1 $2"]-}"
}

# find_row TABLE KIND KEY: returns all fields of a row in REPLY, or the empty string.
find_row() {
  read_route_table "$1"
  REPLY=${table_rows["$1 $2 $3"]-}
}

# find_field TABLE KIND KEY FIELD: returns the value of a field in REPLY, or the empty string.
find_field() {
  local field=$4
  find_row "$1" "$2" "$3"
  if [[ " $REPLY" =~ \ $field=([^ ]*) ]]; then
    REPLY=${BASH_REMATCH[1]}
  else
    REPLY=''
  fi
}

# has_field TABLE KIND KEY FIELD: tests whether a field is set, as a Boolean is if it is true.
has_field() {
  find_field "$@"
  [[ -n $REPLY ]]
}

# are_tables_equal TABLE OTHER_TABLE
are_tables_equal() { [[ -f $1 && -f $2 && $(<"$1") == "$(<"$2")" ]]; }
