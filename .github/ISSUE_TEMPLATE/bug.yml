name: Bug report
description: NeuroCache does not work as documented.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: >
        Issues are public, so remove tokens, cookies and visitors' addresses from anything you paste. If you have
        found a vulnerability, such as a way to get another visitor's private page, please use **Report a
        vulnerability** on the Security tab instead.
  - type: textarea
    id: problem
    attributes:
      label: What happened, and what did you expect?
    validations:
      required: true
  - type: textarea
    id: steps
    attributes:
      label: How can we reproduce it?
      description: Include your command line or `origins.yaml` and, if possible, a `curl -i` command with its output.
    validations:
      required: true
  - type: input
    id: version
    attributes:
      label: Version
      description: Paste the output of `neurod --version`, or give the image's tag.
    validations:
      required: true
  - type: input
    id: setup
    attributes:
      label: Setup
      description: How did you install NeuroCache, how many nodes do you run, and which application is behind them?
  - type: textarea
    id: diagnostics
    attributes:
      label: Diagnostics
      description: >
        Paste the output of `neuroctl doctor` and any relevant log messages. If the problem affects a particular
        page, add the output of `neuroctl explain URL`.
      render: text
