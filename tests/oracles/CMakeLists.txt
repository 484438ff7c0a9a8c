# Oracles: the real consumers of what herdc writes. Each is a script that exits 0 (holds), 77 (its consumer is missing
# here: a counted skip) or else (does not hold), with the compiler under test in $HERDC.
#
# Labels: `integration` selects the tier (see tests/run.sh --help), `smoke` marks those that CI runs, and `script` marks
# tests of generated scripts rather than of the compiler.

function(herdc_oracle name seconds labels)
  add_test(NAME oracles/${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/${name}.sh)
  set_tests_properties(
    oracles/${name}
    PROPERTIES SKIP_RETURN_CODE 77
               TIMEOUT ${seconds}
               LABELS "oracle;${labels}"
               ENVIRONMENT "HERDC=$<TARGET_FILE:herdc>")
endfunction()

herdc_oracle(bad_nights 1200 "integration;script")
herdc_oracle(boot 1800 "integration;script")
herdc_oracle(contexts 1200 "integration;script")
herdc_oracle(determinism 1200 compiler)
herdc_oracle(docker_client 1200 "integration;script")
herdc_oracle(engine 1800 "integration;script")
herdc_oracle(examples 1200 compiler)
herdc_oracle(graph 1200 compiler)
herdc_oracle(haproxy 1200 "integration;smoke;script")
herdc_oracle(haproxy_engine 1800 "integration;script")
herdc_oracle(hostile 1200 compiler)
herdc_oracle(hostile_image 1200 "integration;script")
herdc_oracle(images 1800 "integration;script")
herdc_oracle(interrupted 2400 "integration;script")
herdc_oracle(launch 1200 "integration;script")
herdc_oracle(lock 1200 compiler)
herdc_oracle(mesos_slave 1200 "integration;script")
herdc_oracle(mesos_slave_interrupted 1800 "integration;script")
herdc_oracle(marathon 1200 compiler)
herdc_oracle(own_scripts 1200 script)
herdc_oracle(package 1200 script)
herdc_oracle(plan 1800 "integration;script")
herdc_oracle(prepare 1200 "integration;script")
herdc_oracle(registry 1200 "integration;script")
herdc_oracle(scripts 1200 script)
herdc_oracle(service_engine 1200 "integration;smoke;script")
herdc_oracle(stdlib 1200 "integration;script")
