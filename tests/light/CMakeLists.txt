# `herdc deploy` on light hosts, one test for each file in cases/.
set(smoke deploy)

file(GLOB cases CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/cases/*.sh)
list(FILTER cases EXCLUDE REGEX "/upgrade\\.sh$")
foreach(file IN LISTS cases)
  get_filename_component(name ${file} NAME_WE)
  set(options SET integration)
  if(name IN_LIST smoke)
    list(APPEND options SMOKE)
  endif()
  if(name MATCHES "^(databases|encryption|generations|intent|isolation|move.*|official-images|playbook.*|rotation)$")
    list(APPEND options TIMEOUT 2700)
  endif()
  herdc_test(light/${name} NEEDS herdc ${options} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run.sh ${name})
endforeach()

# One test for each release. Its first run builds that release.
file(GLOB releases CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/tests/upgrade/corpus/*)
foreach(folder IN LISTS releases)
  if(NOT IS_DIRECTORY ${folder})
    continue()
  endif()
  get_filename_component(release ${folder} NAME)
  herdc_test(light/upgrade-${release} NEEDS herdc SET integration TIMEOUT 2700
             COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run.sh upgrade ${release})
endforeach()
