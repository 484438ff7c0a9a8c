file(GLOB files CONFIGURE_DEPENDS *.bats)
foreach(file ${files})
  get_filename_component(name ${file} NAME_WE)
  herdc_test(runtime/${name} COMMAND bats ${file})
endforeach()

herdc_test(runtime/coverage SET extended COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/coverage.py)
