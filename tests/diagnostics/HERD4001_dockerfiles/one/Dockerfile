FROM two
#    ^^^ error[HERD4001]: dependency cycle between `one` and `two`
#   note: 1:6: `one` depends on `two` here
#   note: two/Dockerfile:1:6: `two` depends on `one` here
