# Replaces the contents of a volume with a backup, and keeps its present files beside it. It deploys nothing, and needs
# no secrets. With --check, it only shows the time of the backup.
#
#   ansible-playbook restore.yml -e herd_volume=NAME [-e herd_backup=ID]
- name: Restore a volume
  hosts: localhost,herd_hosts # one of them is selected with any inventory and any --limit
  gather_facts: false
  tasks:
    - name: Restore a volume
      ansible.builtin.import_role: { name: herd, tasks_from: restore }
      when: inventory_hostname == ansible_play_hosts_all[0]
