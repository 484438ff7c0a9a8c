# `herdc deploy` on light hosts, one test for each file in cases/.
set(smoke deploy)

file(GLOB cases CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/cases/*.sh)
foreach(file IN LISTS cases)
  get_filename_component(name ${file} NAME_WE)
  set(options SET integration)
  if(name IN_LIST smoke)
    list(APPEND options SMOKE)
  endif()
  herdc_test(light/${name} NEEDS herdc ${options} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run.sh ${name})
endforeach()
