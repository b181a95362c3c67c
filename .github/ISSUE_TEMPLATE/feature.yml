name: Feature request
description: You need something that NeuroCache cannot do yet.
labels: [enhancement]
body:
  - type: textarea
    id: goal
    attributes:
      label: What are you trying to do?
      description: Describe your site and the problem that you want to solve.
    validations:
      required: true
  - type: textarea
    id: today
    attributes:
      label: How do you solve it today?
      description: If another proxy or CDN does this for you, please include the relevant part of its configuration.
