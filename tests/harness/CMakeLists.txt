herdc_test(harness/helpers SET extended COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/helpers.sh)
