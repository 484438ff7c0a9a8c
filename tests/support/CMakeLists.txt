# Helpers shared by the test runners.
add_library(herdc_testing STATIC)
herdc_sources(herdc_testing fences.cpp files.cpp)
herdc_precompile(herdc_testing)
target_link_libraries(herdc_testing PUBLIC herdc_tools Threads::Threads PRIVATE herdc_options)
