herdc_test(harness/assertions SET extended COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test_assertions.sh)
