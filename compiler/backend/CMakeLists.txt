# Adds a backend to the current library. A new backend also needs a line below and a line in pipeline/registry.cpp.
# Files in its data/ folder are embedded as herdc::embedded::NAME_data.
function(herdc_backend name)
  herdc_layer(${name} INCLUDES backend/api linker)
  if(IS_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}/${name}/data)
    herdc_embed_folder(${current_library} ${name}_data ${CMAKE_CURRENT_SOURCE_DIR}/${name}/data)
  endif()
endfunction()

herdc_library(host_backends)
herdc_backend(docker)
herdc_backend(haproxy)
herdc_backend(dns)
herdc_backend(dhcp)
herdc_backend(pxe)
herdc_backend(prometheus)
herdc_backend(ledger)
herdc_backend(ansible)

herdc_library(scheduler_backends)
herdc_backend(mesos)
herdc_backend(marathon)
herdc_backend(chronos)
herdc_backend(nomad)
herdc_backend(kubernetes)

add_library(herdc_backend INTERFACE) # all backends
target_link_libraries(herdc_backend INTERFACE herdc_host_backends herdc_scheduler_backends)
set_property(GLOBAL PROPERTY library_of_compiler/backend herdc_backend)
