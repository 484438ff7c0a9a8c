# One test for each topic of the conformance suite.
file(GLOB topics CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*/*.txt)
foreach(topic IN LISTS topics)
  get_filename_component(name ${topic} NAME_WE)
  herdc_test(language/${name} NEEDS herdc
             COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/run.py $<TARGET_FILE:herdc> ${name})
endforeach()

herdc_test(language/laws SET sweep NEEDS herdc
           COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/laws.py $<TARGET_FILE:herdc> 25)
