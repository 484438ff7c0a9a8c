# `herdc lsp`, through a minimal client and through Neovim.
function(herdc_lsp_test name script)
  herdc_test(
    lsp/${name}
    ENVIRONMENT PYTHONPATH=${cli_modules}
    NEEDS herdc
    TIMEOUT 2400
    ${ARGN}
    COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/${script}.py)
endfunction()

herdc_lsp_test(features features SET extended)
herdc_lsp_test(neovim neovim SET extended)
herdc_lsp_test(robustness robustness SET extended)
herdc_lsp_test(examples_sample examples ENVIRONMENT STRIDE=127 SET extended)
# Trying every position takes over half an hour of CPU time, so three tests share them.
foreach(offset RANGE 2)
  herdc_lsp_test(examples_${offset} examples ENVIRONMENT STRIDE=3 OFFSET=${offset} SET sweep)
endforeach()
