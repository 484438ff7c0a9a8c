herdc_test(style/check SET extended COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/test_check.py)
