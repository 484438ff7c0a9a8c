" gq formats with herdc. Input with syntax errors is returned unchanged; use `:make` to see the errors.
if exists('b:did_ftplugin')
  finish
endif
let b:did_ftplugin = 1

setlocal commentstring=#\ %s comments=:# formatoptions-=t formatoptions+=croql
setlocal expandtab shiftwidth=2 softtabstop=2 autoindent
setlocal iskeyword+=-
setlocal suffixesadd=.herd
setlocal formatprg=herdc\ fmt\ -\ 2>/dev/null
setlocal makeprg=herdc\ check\ --color\ never\ 2>&1 errorformat=%f:%l:%c:\ %t%*[a-z]%m,%-G%.%#

let b:undo_ftplugin = 'setlocal commentstring< comments< formatoptions< expandtab< shiftwidth< softtabstop<'
      \ . ' autoindent< iskeyword< suffixesadd< formatprg< makeprg< errorformat<'
