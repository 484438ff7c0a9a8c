" The lists of words are written by editors/words.py from `herdc reference --json`.
if exists('b:current_syntax')
  finish
endif
syntax case match
syntax iskeyword @,48-57,_,-

syntax match herdOperator /[-+*\/]\|[=!<>]=\|[<>]\|\.\.\|+\?=/
syntax match herdNumber /\<\d\+\%(\.\d\+\)\?\%(B\|KiB\|MiB\|GiB\|TiB\|ms\|s\|min\|h\|d\)\?\>/

syntax keyword herdKeyword allow as because change component every from let output param remove require until use
syntax keyword herdConditional and else for if in not or then
syntax keyword herdConstant false none true

" Known words count only where they mean something: `image` is a field in front of `=` and a kind in front of a name.
" Of what begins at the same place, the last one here wins.
syntax match herdName /\<[a-z_][a-z0-9_-]*\>/ contains=herdRoot
syntax match herdDeclared /\<[a-z]\+\>\ze\s\+\%(\%(allow\|and\|as\|because\|change\|component\|else\|every\|false\|from\|if\|in\|let\|none\|not\|or\|output\|param\|remove\|require\|then\|true\|until\|use\)\>\)\@!["a-z_]/ contains=herdField,herdKind
syntax match herdCall /\<[a-z_]\+\>\ze\s*(/ contains=herdFunction
syntax match herdOpened /\<[a-z_]\+\>\ze\s*{/ contains=herdField,herdKind
syntax match herdAssigned /\<[a-z_]\+\>\ze\s*+\?==\@!/ contains=herdField

syntax keyword herdRoot contained cluster environment host self std
syntax keyword herdFunction contained all any artifact at ceil cidr_host concat count distinct div ends_with exists flatten floor get join json keys lower max merge mib min mod pad quorum replace seconds sort split starts_with sum unordered upper values yaml
" A word that `syntax keyword` takes for an option.
syntax match herdFunction contained /\<contains\>/
syntax keyword herdField contained add address after allow_from apt args auth base capabilities certificates check cmd command components config constraints copy core cpus data diagnostics directories disk dockerfile domain drop entrypoint env environment exec fall file files flags fsize gate grace group haproxy hard health host host_path hosts image init instances interval keeps key labels layout listen log mac machine marathon masters max_connections max_size maximum_over_capacity members memlock memory mesos minimum_health_capacity mode mounts msgqueue name network nice nofile nproc on only owner package params path pids port ports protocol provides read_only reads ready redirect registry reload replication repository requires_mount restart retries retry rise roll route rtprio run secrets servers service shm_size sigpending size slots soft stack steps stop_signal stop_timeout suite swap sysctls tag targets timeout tls tmpfs to trusted_proxies ulimits upgrade user validate version vip volume workdir
syntax keyword herdKind contained app base cluster group image machines policy proxy secret service slaves test volume

syntax match herdEscape contained /\\\%([nt"\\]\|u{\x\+}\)/
syntax region herdInterpolation contained matchgroup=herdDelimiter start=/\\(/ end=/)/ contains=TOP,@Spell
syntax region herdParentheses transparent start=/(/ end=/)/ contains=TOP
syntax region herdText start=/"/ skip=/\\[^(]/ end=/"/ oneline contains=herdEscape,herdInterpolation,@Spell
syntax region herdText start=/"""/ skip=/\\[^(]/ end=/"""/ contains=herdEscape,herdInterpolation,@Spell

syntax keyword herdTodo contained TODO FIXME XXX
syntax match herdComment /#.*/ contains=herdTodo,@Spell

syntax sync minlines=200

highlight default link herdComment Comment
highlight default link herdTodo Todo
highlight default link herdKeyword Keyword
highlight default link herdConditional Conditional
highlight default link herdConstant Constant
highlight default link herdRoot Special
highlight default link herdOperator Operator
highlight default link herdNumber Number
highlight default link herdFunction Function
highlight default link herdKind Type
highlight default link herdField Identifier
highlight default link herdText String
highlight default link herdEscape SpecialChar
highlight default link herdDelimiter Delimiter

let b:current_syntax = 'herd'
