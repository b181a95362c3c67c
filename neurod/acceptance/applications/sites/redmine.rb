# Creates the editor's account, and a public project with one issue.
Setting.login_required = "0"
Setting.notified_events = []
editor = User.new(firstname: "An", lastname: "Editor", mail: "editor@example.org", admin: true)
editor.update!(login: ENV["LOGIN"], password: ENV["PASSWORD"])
project = Project.create!(name: "Notes", identifier: "notes", description: "First edition", is_public: true)
issue = Issue.create!(project: project, tracker: Tracker.first, author: editor, subject: "A question")
# The issue's page shows its age, so a new issue's page would change every minute.
issue.update_columns(created_on: 3.days.ago, updated_on: 3.days.ago)
