# Switches the encryption on or off. The operations change nothing that is already as declared.
- name: Read the public keys
  ansible.builtin.include_tasks: tunnel_round.yml
  vars:
    herd_operation: [tunnel]
  when: "'encryption' in herd_cluster"

# A host that is not in the play gets no key, so it stays as it is.
- name: List the peers
  ansible.builtin.set_fact:
    herd_tunnel_peers: >-
      {%- set peers = [] -%}
      {%- for name, address in herd_cluster.encryption.addresses.items() -%}
        {%- set key = (hostvars[name].herd_round.stdout | from_json).key if name in herd_tunnel_hosts else '' -%}
        {%- set _ = peers.append([name, address, key] | join(' ') | trim) -%}
      {%- endfor -%}
      {{ peers }}
  when: "'encryption' in herd_cluster"

- name: Change the tunnel
  ansible.builtin.include_tasks: tunnel_round.yml
  loop: >-
    {{ [['set_peers'] + herd_tunnel_peers, ['await_handshakes'] + herd_tunnel_hosts, ['route_peers'], ['drop_cleartext']]
       if 'encryption' in herd_cluster else [['accept_cleartext'], ['unroute_peers'], ['delete_tunnel']] }}
  loop_control:
    loop_var: herd_operation
    label: "{{ herd_operation[0] }}"
  when: "'encryption' in herd_cluster or herd_tunnel_hosts | map('extract', hostvars, 'herd_tunnel') | select | list | length > 0"
