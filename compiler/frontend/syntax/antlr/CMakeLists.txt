# The adapter for the ANTLR runtime. These are the only sources that include antlr4-runtime.h.
add_library(herdc_antlr STATIC)
herdc_sources(herdc_antlr error_strategy.cpp parse_tokens.cpp token_stream.cpp)
target_include_directories(herdc_antlr PRIVATE ${CMAKE_SOURCE_DIR})
target_link_libraries(herdc_antlr PRIVATE herdc_grammar herdc_support herdc_options)
