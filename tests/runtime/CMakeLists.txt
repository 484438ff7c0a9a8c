# Each folder of the runtime keeps a test in the default tier.
set(slowest ancestry deploy_proxy disk_guards service_gate service_inputs service_lifecycle)

file(GLOB files CONFIGURE_DEPENDS *.bats)
foreach(file ${files})
  get_filename_component(name ${file} NAME_WE)
  set(tier default)
  if(name IN_LIST slowest)
    set(tier extended)
  endif()
  herdc_test(runtime/${name} SET ${tier} COMMAND bats ${file})
endforeach()

herdc_test(runtime/coverage SET extended COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/coverage.py)
