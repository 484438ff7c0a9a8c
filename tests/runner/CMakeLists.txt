herdc_test(runner/record SET extended COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/test_record.py)
herdc_test(runner/machines SET extended COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/test_machines.py)
