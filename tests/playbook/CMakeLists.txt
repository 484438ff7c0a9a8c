# The decisions of the playbook's modules, without Ansible and without hosts.
foreach(subject judgement outcome overrides refusals removals reports steps)
  herdc_test(playbook/${subject} COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/${subject}.py)
endforeach()

add_executable(next_record next_record.cpp)
target_link_libraries(next_record PRIVATE herdc_deploy Threads::Threads herdc_options)
herdc_test(playbook/twins NEEDS next_record
           COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/twins.py $<TARGET_FILE:next_record>)
