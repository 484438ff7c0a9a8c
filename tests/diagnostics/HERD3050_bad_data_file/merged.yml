base: &b 1
shop:
  <<: *b
