find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME architecture/layers
         COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/layers.py ${CMAKE_SOURCE_DIR})
add_test(NAME architecture/layers_finds_mistakes
         COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/layers.py --try ${CMAKE_SOURCE_DIR})
add_test(NAME architecture/ccache COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/ccache.sh)
set_tests_properties(architecture/ccache PROPERTIES SKIP_RETURN_CODE 77)
