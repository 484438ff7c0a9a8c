# Multi-machine scenarios with real Docker engines, one test for each file in cases/. Each has its own namespaces, so
# they can run in parallel. Three of them saturate two CPUs.
set(heavy deploy-conformance-marathon deploy-kernel-wireguard deploy-mesos deploy-mesos-vm deploy-rack)
set(soak chaos resize-ensemble stale-port)
# examples/database on three hosts needs both CPUs. Beside another scenario, its checks exceed their time limits.
set(serial deploy-alerts deploy-database deploy-encryption)

file(GLOB cases CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/cases/*.sh)
foreach(file IN LISTS cases)
  get_filename_component(name ${file} NAME_WE)
  if(name IN_LIST heavy)
    set(options SET heavy TIMEOUT 10800 SERIAL)
  elseif(name IN_LIST soak)
    set(options SET soak TIMEOUT ${HERDC_LONGEST_TEST})
  elseif(name IN_LIST serial)
    set(options SET e2e TIMEOUT ${HERDC_LONGEST_TEST} SERIAL)
  else()
    set(options SET e2e TIMEOUT ${HERDC_LONGEST_TEST})
  endif()
  set(command ${CMAKE_CURRENT_SOURCE_DIR}/run.sh ${name})
  if(name STREQUAL deploy-mesos) # each section takes over an hour
    foreach(section IN ITEMS production app failures)
      herdc_test(scenarios/${name}/${section} NEEDS herdc ${options} COMMAND ${command} ${section})
    endforeach()
  else()
    herdc_test(scenarios/${name} NEEDS herdc ${options} COMMAND ${command})
  endif()
endforeach()
