set(layers Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/layers.py)
herdc_test(architecture/layers COMMAND ${layers} ${CMAKE_SOURCE_DIR})
herdc_test(architecture/layers_finds_mistakes SET extended COMMAND ${layers} --try ${CMAKE_SOURCE_DIR})
herdc_test(architecture/ccache SET extended COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/ccache.sh)
