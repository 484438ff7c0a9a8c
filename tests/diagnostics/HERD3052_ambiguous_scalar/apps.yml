words: [y, Yes, NO, on, Off, tRUE, fALSE]
numbers: [012, 0x1F, 0o17, 0b11, 1_000, 12:30, 1e3, .5, 5., +1, .inf, -.INF, .nan, 2026-01-31, 08]
no: country
true: story
fine: [true, false, True, FALSE, 1.0e+3, null, ~, 0, -12, 1.10, 512MiB, 10.0.0.1, 1.2.3, "no", '012', a-b, 10.1.0.0/16, nobody, -, 12h, 5min, "12:30", https://example.com/]
