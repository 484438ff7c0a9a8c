<<< embedded: stdlib/tftp/hook.sh >>>
