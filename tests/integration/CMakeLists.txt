# Integration tests run the real consumers of herdc's output. Each is a script that takes the compiler from $HERDC and
# exits with status 0 if it passes, or 77 if it is skipped because a required program is missing.
#
# Labels: `integration` selects the tier (see tests/run.sh --help), `smoke` marks those that CI runs, and `script` marks
# tests of generated scripts rather than of the compiler.

function(herdc_integration_test name seconds labels)
  add_test(NAME integration/${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/${name}.sh)
  set_tests_properties(
    integration/${name}
    PROPERTIES SKIP_RETURN_CODE 77
               TIMEOUT ${seconds}
               LABELS "${labels}"
               ENVIRONMENT "HERDC=$<TARGET_FILE:herdc>")
endfunction()

add_executable(json_to_yaml json_to_yaml.cpp)
target_link_libraries(json_to_yaml PRIVATE herdc_artifact herdc_options)
add_test(NAME integration/yaml_printer COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/yaml_printer.py $<TARGET_FILE:json_to_yaml>)
set_tests_properties(integration/yaml_printer PROPERTIES SKIP_RETURN_CODE 77 LABELS compiler)

herdc_integration_test(faults 1200 "integration;script")
herdc_integration_test(ansible 1200 "integration;smoke;script")
herdc_integration_test(audit 1200 "integration;smoke")
herdc_integration_test(boot 1800 "integration;script")
herdc_integration_test(checkout 1200 "integration;script")
herdc_integration_test(contexts 1200 "integration;script")
herdc_integration_test(deploy_apps 1200 "integration;script")
herdc_integration_test(determinism 1200 compiler)
herdc_integration_test(dns 1200 "integration;smoke;script")
herdc_integration_test(dns_engine 1800 "integration;script")
herdc_integration_test(dns_zones 1200 compiler)
herdc_integration_test(docker_client 1200 "integration;script")
herdc_integration_test(engine 1800 "integration;script")
herdc_integration_test(examples 1200 compiler)
herdc_integration_test(graph 1200 compiler)
herdc_integration_test(haproxy 1200 "integration;smoke;script")
herdc_integration_test(haproxy_edge 1200 "integration;script")
herdc_integration_test(haproxy_engine 1800 "integration;script")
herdc_integration_test(haproxy_routes 1200 "integration;script")
herdc_integration_test(hostile 1200 compiler)
herdc_integration_test(hostile_image 1200 "integration;script")
herdc_integration_test(images 1800 "integration;script")
herdc_integration_test(interrupted 2400 "integration;script")
herdc_integration_test(launch 1200 "integration;script")
herdc_integration_test(lock 1200 compiler)
herdc_integration_test(mesos_images 1200 "integration;script")
herdc_integration_test(mesos_slave 1200 "integration;script")
herdc_integration_test(mesos_slave_interrupted 1800 "integration;script")
herdc_integration_test(marathon 1200 compiler)
herdc_integration_test(own_scripts 1200 script)
herdc_integration_test(package 1200 script)
herdc_integration_test(pets 2400 integration)
herdc_integration_test(pins 1200 "integration;script")
herdc_integration_test(plan 1800 "integration;script")
herdc_integration_test(networking 1200 "integration;smoke;script")
herdc_integration_test(prepare 1200 "integration;script")
herdc_integration_test(pull 600 "integration;smoke;script")
herdc_integration_test(pull_engine 2400 "integration;script")
herdc_integration_test(registry 1200 "integration;script")
herdc_integration_test(sample_apps 1800 "integration;script")
herdc_integration_test(scripts 1200 script)
herdc_integration_test(service_engine 1200 "integration;smoke;script")
if(HERDC_STATIC)
  herdc_integration_test(static 1200 compiler)
endif()
herdc_integration_test(stdlib 1200 "integration;script")
herdc_integration_test(tutorial 1200 "integration;script")
