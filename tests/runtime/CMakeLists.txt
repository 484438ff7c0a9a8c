# Each folder of the runtime keeps a test in the default tier.
set(slowest ancestry contents deploy_proxy deploy_restore disk_guards facts rollback_faults service_gate
  service_inputs service_lifecycle service_promotion volume_uses)

# Each test logs the functions that it enters, so runtime/coverage does not have to run them all again.
set(coverage Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/coverage.py)
set(logs "")

file(GLOB files CONFIGURE_DEPENDS *.bats)
foreach(file ${files})
  get_filename_component(name ${file} NAME_WE)
  set(tier default)
  if(name IN_LIST slowest)
    set(tier extended)
  endif()
  herdc_test(runtime/${name} SET ${tier} COMMAND ${coverage} --record ${name}.log ${file})
  set_tests_properties(runtime/${name} PROPERTIES FIXTURES_SETUP runtime_logs)
  list(APPEND logs ${name}.log)
endforeach()

herdc_test(runtime/coverage SET extended COMMAND ${coverage} --judge ${logs})
set_tests_properties(runtime/coverage PROPERTIES FIXTURES_REQUIRED runtime_logs)
