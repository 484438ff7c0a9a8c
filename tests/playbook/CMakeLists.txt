# The decisions of the playbook's modules, without Ansible and without hosts.
foreach(subject judgement refusals removals steps)
  herdc_test(playbook/${subject} COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/${subject}.py)
endforeach()
