# Helpers shared by the test runners.
add_library(herdc_testing STATIC fences.cpp files.cpp)
target_link_libraries(herdc_testing PUBLIC herdc_tools Threads::Threads PRIVATE herdc_options)
