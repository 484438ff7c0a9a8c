# `herdc lsp`, through a minimal client and through Neovim.
find_package(Python3 REQUIRED COMPONENTS Interpreter)

function(herdc_lsp_test name labels script)
  add_test(NAME lsp/${name} COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/${script}.py)
  set_tests_properties(
    lsp/${name}
    PROPERTIES ENVIRONMENT "HERDC=$<TARGET_FILE:herdc>;PYTHONDONTWRITEBYTECODE=1;PYTHONPATH=${CMAKE_SOURCE_DIR}/tests/cli;${ARGN}"
               SKIP_RETURN_CODE 77
               LABELS "${labels}"
               TIMEOUT 2400)
endfunction()

herdc_lsp_test(features lsp features)
herdc_lsp_test(neovim lsp neovim)
herdc_lsp_test(robustness lsp robustness)
herdc_lsp_test(examples_sample lsp examples STRIDE=61)
herdc_lsp_test(examples "lsp;integration" examples)
