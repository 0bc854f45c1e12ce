@echo jackdaw: this archive isn't for Windows. Use the zip for win-x64. 1>&2
@exit /b 1
